//! The kind of a message, as far as its text shows it.

use highwater_engine::symmetry::digest;
use std::fmt::{self, Debug, Write};

/// A digest of the names with a capital letter at the beginning of a message's text: those of its variant and its
/// envelopes. Never 0.
pub(super) fn kind_of(message: &dyn Debug) -> u32 {
    const BYTES_MAX: u32 = 80;

    #[derive(Default)]
    struct Names {
        digest: u64,
        bytes: u32,
        is_in_name: bool,
    }

    impl Write for Names {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            for byte in text.bytes() {
                self.is_in_name = byte.is_ascii_uppercase()
                    || self.is_in_name && (byte.is_ascii_lowercase() || byte == b'_');
                // Numbers do not count, so that their length does not move the end.
                self.bytes += u32::from(!byte.is_ascii_digit());
                if self.is_in_name {
                    self.digest = self.digest.rotate_left(7) ^ u64::from(byte);
                } else if byte == b'[' || self.bytes > BYTES_MAX {
                    // The rest is never formatted.
                    return Err(fmt::Error);
                }
            }
            Ok(())
        }
    }

    // The first word counts in any case.
    let mut names = Names { is_in_name: true, ..Names::default() };
    let _ = write!(names, "{message:?}");
    digest(&names.digest) as u32 | 1
}
