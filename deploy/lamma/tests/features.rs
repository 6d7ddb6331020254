//! A command that needs a feature which the build lacks says how to get it. `.ci/run` also runs this without any feature.

use std::process::Command;

#[test]
fn a_missing_feature_is_named() -> std::io::Result<()> {
    let folder = tempfile::tempdir()?;
    let lamma = |line: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_lamma"));
        command.args(line.split(' ')).current_dir(folder.path()).output()
    };
    assert!(lamma("new --world warehouse")?.status.success());
    for (feature, is_built, line) in [
        ("experiments", cfg!(feature = "experiments"), "fault --world warehouse --kills 2"),
        ("experiments", cfg!(feature = "experiments"), "study --help"),
        ("http", cfg!(feature = "http"), "up --world warehouse --http 127.0.0.1:0"),
        ("http", cfg!(feature = "http"), "report --live"),
        ("layouts", cfg!(feature = "layouts"), "new --world hall --map hall.yaml"),
        ("mcp", cfg!(feature = "mcp"), "mcp --world warehouse"),
        ("zenoh", cfg!(feature = "zenoh"), "run --world warehouse --bus zenoh"),
        ("zenoh", cfg!(feature = "zenoh"), "up --world warehouse --listen tcp/127.0.0.1:0"),
    ] {
        if !is_built {
            let output = lamma(line)?;
            assert_eq!(output.status.code(), Some(lamma_team::exit::BAD_INPUT.into()), "{line}");
            let message = String::from_utf8_lossy(&output.stderr);
            assert!(message.contains(&format!("`--features {feature}`")), "{line}: {message}");
        }
    }
    Ok(())
}
