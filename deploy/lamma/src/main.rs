//! The `lamma` command. What it does is in the library.

#[global_allocator]
static HEAP: lamma::Heap = lamma::Heap;

fn main() -> std::process::ExitCode {
    lamma::main()
}
