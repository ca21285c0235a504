use super::*;
use crate::model::Words;
use highwater_base::dice::Dice;

#[test]
fn a_list_behaves_like_a_vec() {
    let mut dice = Dice::new(1, 1);
    let mut list = List::<u8, 9>::new();
    let mut standard = Vec::new();
    let mut before = list;
    let mut standard_before = standard.clone();
    for item in 0..10_000 {
        let item = item as u8;
        match dice.below(6) {
            0 => assert_eq!(list.pop(), standard.pop()),
            1 if !list.is_empty() => {
                let place = dice.below(list.len() as u32) as usize;
                assert_eq!(list.remove(place), standard.remove(place));
            }
            2 if item < 20 => {
                before = list;
                standard_before = standard.clone();
                list.truncate(3);
                standard.truncate(3);
            }
            3 if item < 20 => {
                list.retain(|one| one % 3 == 0);
                standard.retain(|one| one % 3 == 0);
            }
            _ if list.is_full() => {}
            4 => {
                let place = dice.below(list.len() as u32 + 1) as usize;
                list.insert(place, item);
                standard.insert(place, item);
            }
            _ => {
                list.push(item);
                standard.push(item);
            }
        }
        assert_eq!(*list, *standard);
        assert_eq!(list.cmp(&before), standard.cmp(&standard_before));
        assert!(list.into_iter().eq(standard.iter().copied()));
    }
    assert_eq!(format!("{list:?} {list:#?}"), format!("{standard:?} {standard:#?}"));
    let json = serde_json::to_string(&list).unwrap();
    assert_eq!(json, serde_json::to_string(&standard).unwrap());
    assert_eq!(serde_json::from_str::<List<u8, 9>>(&json).unwrap(), list);
    assert_eq!(*List::<_, 4>::of(7, 3), [7; 3]);
}

/// The result of hashing the length and the items one by one.
fn expected_words<T: Copy + Default + Hash, const N: usize>(list: &List<T, N>) -> Vec<u64> {
    let mut words = Words::default();
    let mut narrow = Narrow::new(&mut words);
    narrow.write_u8(list.length);
    list.iter().for_each(|item| item.hash(&mut narrow));
    narrow.end();
    words.words().to_vec()
}

/// Small items are compared and hashed together. Unused slots must not matter.
#[test]
fn lists_of_all_sizes_are_hashed_and_compared_item_by_item() {
    fn check<T: Copy + Default + Hash + Eq + fmt::Debug, const N: usize>(items: [T; 3]) {
        let mut dice = Dice::new(2, N as u64);
        for length in (0..=N).cycle().take(1_000) {
            let mut draw = || dice.pick(&items);
            let list: List<_, N> = std::iter::repeat_with(&mut draw).take(length).collect();
            let mut words = Words::default();
            list.hash(&mut words);
            assert_eq!(words.words(), expected_words(&list), "{list:?}");
            for item in items {
                assert_eq!(list.contains(&item), list.to_vec().contains(&item));
            }
            let mut other = list;
            assert_eq!(list, other);
            if other.pop().is_some() {
                assert_ne!(list, other);
                other.push(draw());
                assert_eq!(list == other, list.last() == other.last());
            }
        }
    }
    check::<_, 5>([false, true, true]);
    check::<_, 16>([Some(Ordering::Less), None, Some(Ordering::Greater)]);
    check::<_, 64>([0_u8, 7, 254]);
    check::<_, 9>([0_u8, 7, 255]);
    check::<_, 65>([0_u8, 1, 2]);
    check::<_, 7>([0_u16, 254, 1_000]);
}

#[test]
fn too_many_items_are_refused() {
    let error = serde_json::from_str::<List<u8, 2>>("[1, 2, 3]").unwrap_err().to_string();
    assert!(error.contains("at most 2"), "{error}");
    let panic = std::panic::catch_unwind(|| List::<_, 2>::from([1, 2, 3])).unwrap_err();
    assert!(panic.downcast::<String>().unwrap().contains("no room"));
}
