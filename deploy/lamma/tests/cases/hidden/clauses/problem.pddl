; Red and blue are one stack, in an unknown order.
(define (problem restack) (:domain crates)
  (:objects arm - robot red blue green - crate)
  (:init (on-floor green) (topmost green)
    ; truth
    (or (not (on red blue)) (not (on blue red)))
    (oneof (topmost red) (topmost blue))
    (oneof (on-floor red) (on red blue))
    (oneof (on-floor blue) (on blue red))
    (oneof (topmost red) (on blue red))
    (oneof (topmost blue) (on red blue)))
  (:goal (and (on red green) (on blue red))))
