//! In `isr_ops`, redirects libFuzzer's hooks for small and constant comparisons to a function that does nothing.
//!
//! Each test of a `bool`, an enum or an array index calls them, which takes a third of the time. The mutator of
//! operations has no use for their results. libFuzzer still sees comparisons between offsets, epochs and times.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // Other linkers lack these options.
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "linux") {
        for hook in ["cmp1", "cmp2", "const_cmp1", "const_cmp2", "const_cmp4", "const_cmp8"] {
            let hook = format!("__sanitizer_cov_trace_{hook}");
            println!(
                "cargo::rustc-link-arg-bin=isr_ops=-Wl,--wrap={hook},--defsym=__wrap_{hook}=__sanitizer_ignore_comparison"
            );
        }
    }
}
