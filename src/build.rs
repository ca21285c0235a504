//! Lists the stored counterexamples of rules, so that the installed program has them.

use std::path::{Path, PathBuf};

fn main() -> std::io::Result<()> {
    println!("cargo::rerun-if-changed=corpus/regressions");
    let mut lines = Vec::new();
    for file in Path::new("corpus/regressions").read_dir()? {
        let file = file?;
        if file.file_name().to_str().is_some_and(|it| it.contains("-without-")) {
            lines.push(format!("{:?},\n", String::from_utf8_lossy(&std::fs::read(file.path())?)));
        }
    }
    lines.sort();
    let folder = PathBuf::from(std::env::var_os("OUT_DIR").unwrap_or_default());
    std::fs::write(folder.join("counterexamples.rs"), format!("&[{}]", lines.concat()))
}
