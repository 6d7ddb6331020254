//! `lamma-zenoh`: the `lamma` command with Zenoh built in. It is a program of its own because that transport is slow to
//! build and most runs do not use it. A `lamma` without Zenoh hands over to it when a command needs the network.

#[global_allocator]
static HEAP: lamma::internal::Heap = lamma::internal::Heap;

fn main() -> std::process::ExitCode {
    lamma::main()
}
