//! Numbers for robots, places and jobs, as types of their own so that one cannot be passed for another.

macro_rules! id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub struct $name(pub usize);

        impl $name {
            /// The first so many, ascending.
            pub fn all(count: usize) -> impl DoubleEndedIterator<Item = $name> + Clone {
                (0..count).map($name)
            }

            /// The items of a list that has one for each, with their ids.
            pub fn each<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = ($name, T)> {
                (0..).map($name).zip(items)
            }
        }

        impl<T> std::ops::Index<$name> for [T] {
            type Output = T;

            fn index(&self, id: $name) -> &T {
                &self[id.0]
            }
        }

        impl<T> std::ops::IndexMut<$name> for [T] {
            fn index_mut(&mut self, id: $name) -> &mut T {
                &mut self[id.0]
            }
        }

        impl<T> std::ops::Index<$name> for Vec<T> {
            type Output = T;

            fn index(&self, id: $name) -> &T {
                &self[id.0]
            }
        }

        impl<T> std::ops::IndexMut<$name> for Vec<T> {
            fn index_mut(&mut self, id: $name) -> &mut T {
                &mut self[id.0]
            }
        }
    };
}

id! {
    /// An index into [`World::robots`](crate::World::robots). It differs from the robot's number in its team.
    RobotId
}
id! {
    /// An index into [`Map::places`](crate::Map::places).
    Place
}
id! {
    /// An index into the jobs that are scheduled together. It differs from the number of the job's lot.
    JobId
}
