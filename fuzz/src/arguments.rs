//! The arguments of libFuzzer, and the options of its sanitizer.

use std::ffi::{OsStr, c_char};
use std::path::{Path, PathBuf};

/// libFuzzer has one of these options when it fills an empty folder from other inputs: under `cmin` and `-fork`.
const FILLING: [&str; 4] = ["-merge=1", "-merge_inner=", "-set_cover_merge=1", "-features_dir="];

/// Copies these seeds into an empty corpus, so that a plain `cargo fuzz run` starts from them. The corpus is the first
/// folder on the command line: libFuzzer writes its finds there.
pub fn plant(seeds: &str, extension: Option<&str>) {
    let is_filling = |argument: &str| FILLING.iter().any(|it| argument.starts_with(it));
    if std::env::args_os().any(|it| it.to_str().is_some_and(is_filling)) {
        return;
    }
    let Some(corpus) = places().find(|place| place.is_dir()) else {
        return;
    };
    let is_empty = std::fs::read_dir(&corpus).is_ok_and(|mut files| files.next().is_none());
    let seeds = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(seeds);
    if !is_empty || !seeds.is_dir() {
        return;
    }
    let Ok(files) = std::fs::read_dir(&seeds) else {
        return;
    };
    let wanted = |file: &PathBuf| {
        extension.is_none_or(|wanted| file.extension() == Some(OsStr::new(wanted)))
    };
    for file in files.flatten().map(|file| file.path()).filter(wanted) {
        if let Some(name) = file.file_name()
            && let Err(error) = std::fs::copy(&file, corpus.join(name))
        {
            eprintln!("{}: cannot be copied into the corpus: {error}", file.display());
        }
    }
}

/// Whether the command line has an input that libFuzzer has saved because it did not end.
pub fn names_endless_input() -> bool {
    let is_endless = |name: &str| name.contains("timeout-") || name.contains("oom-");
    places().any(|it| it.file_name().and_then(OsStr::to_str).is_some_and(is_endless))
}

/// Files and folders on the command line.
fn places() -> impl Iterator<Item = PathBuf> {
    std::env::args_os().skip(1).map(PathBuf::from).filter(|argument| argument.exists())
}

/// Default options of `AddressSanitizer`; `ASAN_OPTIONS` overrides them. They turn off records that help to explain
/// memory errors (freed stack frames, the origin of each allocation), because safe code has none. That gives a seventh
/// more runs per second.
///
/// This function must be in the same file as [`plant`], which every target calls: the linker omits files without a
/// called function.
#[unsafe(no_mangle)]
pub extern "C" fn __asan_default_options() -> *const c_char {
    c"detect_stack_use_after_return=0:malloc_context_size=0".as_ptr()
}

/// Replaces some hooks of libFuzzer: see `packages/isr/build.rs`. Functions with this prefix get no coverage counters.
#[unsafe(no_mangle)]
pub extern "C" fn __sanitizer_ignore_comparison() {}
