//! In the targets of ISR replication, redirects libFuzzer's hooks for small and constant comparisons to a function that does nothing.
//!
//! Each test of a `bool`, an enum or an array index calls them, which takes a third of the time. The mutator of
//! operations has no use for their results. In `isr_ops`, libFuzzer still sees comparisons between offsets, epochs and
//! times. An input of nodes holds no such numbers.

fn main() {
    println!("cargo::rerun-if-changed=../isr/build.rs");
    let model = env!("CARGO_PKG_NAME").trim_start_matches("highwater-fuzz-").replace('-', "_");
    let wide: &[&str] = if model == "isr" { &[] } else { &["cmp4", "cmp8", "switch"] };
    // Other linkers lack these options.
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "linux") {
        for hook in ["cmp1", "cmp2", "const_cmp1", "const_cmp2", "const_cmp4", "const_cmp8"]
            .iter()
            .chain(wide)
        {
            let hook = format!("__sanitizer_cov_trace_{hook}");
            println!(
                "cargo::rustc-link-arg-bin={model}_ops=-Wl,--wrap={hook},--defsym=__wrap_{hook}=__sanitizer_ignore_comparison"
            );
        }
    }
}
