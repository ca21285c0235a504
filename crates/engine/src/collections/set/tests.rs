use super::*;
use highwater_base::dice::Dice;
use std::collections::BTreeSet;

#[test]
fn a_set_behaves_like_a_btree_set() {
    let mut dice = Dice::new(1, 1);
    let mut set = Set::<u8>::new();
    let mut standard = BTreeSet::new();
    let mut before = set;
    let mut standard_before = standard.clone();
    for _ in 0..10_000 {
        let item = dice.below(64) as u8;
        match dice.below(4) {
            0 => assert_eq!(set.remove(&item), standard.remove(&item)),
            1 => assert_eq!(set.pop_first(), standard.pop_first()),
            2 if item == 0 => {
                before = set;
                standard_before = standard.clone();
                set.retain(|one| one % 3 == 0);
                standard.retain(|one| one % 3 == 0);
            }
            _ => assert_eq!(set.insert(item), standard.insert(item)),
        }
        assert_eq!(set.contains(&item), standard.contains(&item));
        assert_eq!(
            (set.first(), set.last()),
            (standard.first().copied(), standard.last().copied())
        );
        assert_eq!((set.len(), set.is_empty()), (standard.len(), standard.is_empty()));
        assert!(set.iter().eq(standard.iter().copied()));
        assert_eq!(set.cmp(&before), standard.cmp(&standard_before));
        assert_eq!(set.is_subset(&before), standard.is_subset(&standard_before));
        assert!((set - before).iter().eq(standard.difference(&standard_before).copied()));
        assert!((set ^ before).iter().eq(standard.symmetric_difference(&standard_before).copied()));
        assert!(set.union(&before).eq(standard.union(&standard_before).copied()));
        assert!(set.intersection(&before).eq(standard.intersection(&standard_before).copied()));
    }
    assert_eq!(format!("{set:?} {set:#?}"), format!("{standard:?} {standard:#?}"));
    let json = serde_json::to_string(&set).unwrap();
    assert_eq!(json, serde_json::to_string(&standard).unwrap());
    assert_eq!(serde_json::from_str::<Set<u8>>(&json).unwrap(), set);
}

#[test]
fn large_items_are_refused_and_absent() {
    assert!(!Set::from([0_usize, 63]).contains(&64));
    assert!(!Set::from([0_usize, 63]).remove(&64));
    let error = serde_json::from_str::<Set>("[64]").unwrap_err().to_string();
    assert!(error.contains("below 64"), "{error}");
    let panic = std::panic::catch_unwind(|| Set::from([64_u32])).unwrap_err();
    assert!(panic.downcast::<String>().unwrap().contains("below 64"));
}
