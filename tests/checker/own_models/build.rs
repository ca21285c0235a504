//! Copies each example into a module whose `main` and `pub(crate)` items are public. `programs.rs` declares the modules,
//! and lists them in `PROGRAMS`.

use std::{env, fs, path::Path};

fn main() {
    // It lists the examples. Their folder also has files that change when they run.
    println!("cargo::rerun-if-changed=../../../Cargo.toml");
    let out = env::var("OUT_DIR").expect("cargo sets it");
    let folder = Path::new(&out).join("examples");
    fs::create_dir_all(&folder).expect("the folder is cargo's");

    let (mut modules, mut table) = (String::new(), String::new());
    let files = fs::read_dir("../../../examples").expect("the programs are here");
    let files = files.map(|entry| entry.expect("it can be read").path());
    for file in files.filter(|file| file.extension().is_some_and(|it| it == "rs")) {
        println!("cargo::rerun-if-changed={}", file.display());
        let name = file.file_stem().and_then(|name| name.to_str()).expect("its name is a module's");
        let program = fs::read_to_string(&file).expect("it is text");
        let module = folder.join(name).with_extension("rs");
        let program =
            program.replace("\nfn main()", "\npub fn main()").replace("pub(crate)", "pub");
        fs::write(&module, program).expect("there is room");
        modules += &format!("#[path = {:?}]\npub mod {name};\n", module.display().to_string());
        table += &format!("({name:?}, {name}::main),\n");
    }
    let code =
        format!("{modules}\npub const PROGRAMS: &[(&str, fn() -> ExitCode)] = &[\n{table}];\n");
    fs::write(Path::new(&out).join("programs.rs"), code).expect("there is room");
}
