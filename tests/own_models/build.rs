//! Turns each example into a module with a public `main`.

#[path = "../released/modules.rs"]
mod modules;

fn main() {
    // It lists the examples. Their folder also has files that change when they run.
    println!("cargo::rerun-if-changed=../../Cargo.toml");
    modules::write("../../examples", "examples");
}
