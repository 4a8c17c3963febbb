//! Released helpers of the model.

use crate::ids::{BufferId, Version};
use crate::model::proposal::Change;

#[doc(hidden)]
impl Change {
    #[must_use]
    pub const fn base(&self) -> Option<(BufferId, Version)> {
        match self {
            Self::Edit { buffer, base, .. } | Self::Annotate { buffer, base, .. } => {
                Some((*buffer, *base))
            }
            Self::Put { buffer, version } => Some((*buffer, *version)),
            _ => None,
        }
    }
}

pub(crate) mod encoding {
    /// # Errors
    /// The bytes do not start with such a value. If they end within one, the result is `None`.
    pub fn take_first<'a, T: serde::Deserialize<'a>>(
        bytes: &mut &'a [u8],
    ) -> postcard::Result<Option<T>> {
        match crate::model::encoding::take(bytes) {
            Err(postcard::Error::DeserializeUnexpectedEnd) => Ok(None),
            result => result.map(Some),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::encoding::take_first;

    #[test]
    fn a_value_that_is_not_all_there_is_told_from_a_wrong_one() {
        let bytes = postcard::to_allocvec(&("text", 1_u8)).unwrap();
        for len in 0..bytes.len() {
            let mut left = &bytes[..len];
            assert_eq!(take_first::<(&str, u8)>(&mut left), Ok(None));
            assert_eq!(left.len(), len);
        }
        let mut left = bytes.as_slice();
        assert_eq!(take_first(&mut left), Ok(Some(("text", 1_u8))));
        assert!(left.is_empty());
        assert!(take_first::<Option<u8>>(&mut &[9][..]).is_err());
    }
}
