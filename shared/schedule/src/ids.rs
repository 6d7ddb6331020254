//! Numbers for robots, sites and jobs, as types of their own so that one cannot be passed for another.

/// Declares a type for the positions in a list.
#[macro_export]
macro_rules! id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub struct $name(pub usize);

        impl $name {
            /// The first so many, ascending.
            #[inline]
            pub fn all(count: usize) -> impl DoubleEndedIterator<Item = $name> + Clone {
                (0..count).map($name)
            }

            /// The items of a list that has one for each, with their ids.
            #[inline]
            pub fn each<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = ($name, T)> {
                items.into_iter().enumerate().map(|(index, item)| ($name(index), item))
            }
        }

        impl<T> std::ops::Index<$name> for [T] {
            type Output = T;

            #[inline]
            fn index(&self, id: $name) -> &T {
                &self[id.0]
            }
        }

        impl<T> std::ops::IndexMut<$name> for [T] {
            #[inline]
            fn index_mut(&mut self, id: $name) -> &mut T {
                &mut self[id.0]
            }
        }

        impl<T> std::ops::Index<$name> for Vec<T> {
            type Output = T;

            #[inline]
            fn index(&self, id: $name) -> &T {
                &self[id.0]
            }
        }

        impl<T> std::ops::IndexMut<$name> for Vec<T> {
            #[inline]
            fn index_mut(&mut self, id: $name) -> &mut T {
                &mut self[id.0]
            }
        }
    };
}

id! {
    /// An index into the robots that are scheduled together. It differs from the robot's number in its team.
    RobotId
}
id! {
    /// A place that matters to a problem. Sites are numbered apart from the places of a map, which has many more.
    Site
}
id! {
    /// An index into the jobs that are scheduled together. It differs from the number of the job's lot.
    JobId
}

/// Wherever the robot is. Legs to and from this site are empty.
pub const ANYWHERE: Site = Site(0);

impl Default for Site {
    fn default() -> Self {
        ANYWHERE
    }
}
