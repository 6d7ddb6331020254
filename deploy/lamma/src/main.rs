//! The `lamma` command. What it does is in the library, which `lamma-zenoh` shares.

fn main() -> std::process::ExitCode {
    lamma::main()
}
