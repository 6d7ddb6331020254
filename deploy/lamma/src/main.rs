//! The `lamma` command. What it does is in the library, which `lamma-zenoh` shares.

#[global_allocator]
static HEAP: lamma::internal::Heap = lamma::internal::Heap;

fn main() -> std::process::ExitCode {
    lamma::main()
}
