//! In `isr_ops`, redirects libFuzzer's hooks for comparisons of one and two bytes to a function that does nothing.
//!
//! Each test of a `bool` or an enum calls them, which takes a fifth of the time. libFuzzer uses their results only with
//! `-use_value_profile=1`, which then still sees the wider comparisons.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // Other linkers lack these options.
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "linux") {
        for hook in ["cmp1", "cmp2", "const_cmp1", "const_cmp2"] {
            let hook = format!("__sanitizer_cov_trace_{hook}");
            println!(
                "cargo::rustc-link-arg-bin=isr_ops=-Wl,--wrap={hook},--defsym=__wrap_{hook}=__sanitizer_ignore_comparison"
            );
        }
    }
}
