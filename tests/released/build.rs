//! Turns each released program into a module with a public `main`, so that one binary holds them all.

mod modules;

fn main() {
    println!("cargo::rerun-if-changed=programs");
    // Reports name a file below `registry/src/CRATE/` relative to its crate. `own_lab` expects itself in `tests/`.
    modules::write("programs", "registry/src/released/tests");
}
