# The chores, by name.

# The quick tier of the tests.
test:
    cargo test --workspace --no-default-features --features extras --test '*'

# The long tier.
long:
    tests/long

# What a reviewer runs first.
lint:
    cargo fmt --check
    cargo clippy --workspace --all-targets -- -D warnings
    cargo deny check licenses bans sources

# The README's first command.
demo:
    cargo run --no-default-features -- run "Put the tomato and the lettuce in the fridge, then switch off the light" --scene FloorPlan6 --team robot1,robot17,robot24
