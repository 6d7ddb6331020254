//! `lamma` with Zenoh built in. A program of its own, because building the transport takes longer than all the rest and most
//! runs do not use it; `lamma` calls it where a command asks for it.

#[global_allocator]
static HEAP: lamma::internal::Heap = lamma::internal::Heap;

fn main() -> std::process::ExitCode {
    lamma::main()
}
