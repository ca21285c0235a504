//! Catches panics and describes them.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind};
use std::sync::Once;

thread_local! {
    static IS_WATCHED: Cell<bool> = const { Cell::new(false) };
    static PLACE: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Returns the result of `work`. Panics are caught, without output.
///
/// # Errors
/// The message and place of a panic.
pub fn caught<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    install_hook();
    let was_watched = IS_WATCHED.replace(true);
    let result = catch_unwind(AssertUnwindSafe(work));
    IS_WATCHED.set(was_watched);
    result.map_err(|payload| PLACE.with_borrow(|place| message_of(&*payload) + place))
}

/// Makes panics inside of [`caught`] record their place instead of printing it.
fn install_hook() {
    static LISTEN: Once = Once::new();
    LISTEN.call_once(|| {
        let usual = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            if IS_WATCHED.get() {
                note_place(panic);
            } else {
                usual(panic);
            }
        }));
    });
}

fn note_place(panic: &PanicHookInfo<'_>) {
    let place = panic.location().map_or(String::new(), |place| {
        format!(" at {}, line {}", without_home(place.file()), place.line())
    });
    PLACE.set(place);
}

/// Shortens the path of a file in a dependency, so that it is the same on every machine.
fn without_home(file: &str) -> &str {
    let in_registry = file.split_once("/registry/src/").and_then(|(_, file)| file.split_once('/'));
    in_registry.map_or(file, |(_registry, file)| file)
}

/// The panic message, on one line.
fn message_of(payload: &(dyn Any + Send)) -> String {
    let text = payload.downcast_ref::<&str>().copied();
    let text = text.or_else(|| payload.downcast_ref::<String>().map(String::as_str));
    let lines = text.unwrap_or("a panic").lines().map(str::trim);
    lines.filter(|line| !line.is_empty()).collect::<Vec<_>>().join(", ")
}
