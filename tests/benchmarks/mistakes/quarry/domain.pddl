; Electric dumpers haul stone, a tonne at a time, from the pits to where it is needed.
(define (domain quarry)
  (:requirements :typing :numeric-fluents)
  (:types dumper place)
  (:predicates
    (dumper-at ?d - dumper ?p - place)
    (track ?from ?to - place)
    (has-charger ?p - place)
    (takes-stone ?p - place))
  (:functions
    (battery ?d - dumper)
    (battery-size ?d - dumper)
    (cargo ?d - dumper)
    (capacity ?d - dumper)
    (distance ?from ?to - place)
    (stock ?p - place)
    (delivered ?p - place))

  (:action drive
    :parameters (?d - dumper ?from ?to - place)
    :precondition (and (dumper-at ?d ?from) (track ?from ?to)
                       (>= (battery ?d) (distance ?from ?to)))
    :effect (and (not (dumper-at ?d ?from)) (dumper-at ?d ?to)
                 (decrease (battery ?d) (distance ?from ?to))))

  (:action scoop
    :parameters (?d - dumper ?p - place)
    :precondition (and (dumper-at ?d ?p) (>= (stock ?p) 1)
                       (<= (+ (cargo ?d) 1) (capacity ?d)))
    :effect (and (decrease (stock ?p) 1) (increase (cargo ?d) 1)))

  (:action tip
    :parameters (?d - dumper ?p - place)
    :precondition (and (dumper-at ?d ?p) (takes-stone ?p) (> (cargo ?d) 0))
    :effect (and (increase (delivered ?p) (cargo ?d))
                 (assign (cargo ?d) 0)))

  (:action recharge
    :parameters (?d - dumper ?p - place)
    :precondition (and (dumper-at ?d ?p) (has-charger ?p))
    :effect (assign (battery ?d) (battery-size ?d))))
