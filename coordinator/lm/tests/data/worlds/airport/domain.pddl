;; Ground handling on an airport apron.
(define (domain airport)
  (:requirements :strips :typing :negative-preconditions)
  (:types robot place container aircraft - object
          hauler tanker drone - robot
          stand facility - place)
  (:predicates
    (at ?r - robot ?p - place)                ; where a robot is
    (container-at ?c - container ?p - place)  ; the container is on the ground there
    (carrying ?r - hauler ?c - container)
    (free ?r - hauler)                        ; carries nothing
    (aboard ?c - container ?a - aircraft)     ; loaded in the aircraft's hold
    (parked ?a - aircraft ?p - place)
    (hatch-open ?a - aircraft)                ; the cargo hatch is open
    (fuelled ?a - aircraft)
    (icy ?a - aircraft)                       ; there is ice on the wings
    (inspected ?a - aircraft)
    (screened ?c - container)                 ; has passed the X-ray
    (has-xray ?p - place)
    (swept ?s - stand))                       ; clear of debris
  ;; Every place can be reached from every other.
  (:action move :parameters (?r - robot ?from ?to - place)
    :precondition (at ?r ?from) :effect (and (not (at ?r ?from)) (at ?r ?to)))
  ;; A hauler carries one baggage container at a time.
  (:action pick-up :parameters (?r - hauler ?c - container ?p - place)
    :precondition (and (at ?r ?p) (container-at ?c ?p) (free ?r))
    :effect (and (carrying ?r ?c) (not (free ?r)) (not (container-at ?c ?p))))
  (:action set-down :parameters (?r - hauler ?c - container ?p - place)
    :precondition (and (at ?r ?p) (carrying ?r ?c))
    :effect (and (container-at ?c ?p) (free ?r) (not (carrying ?r ?c))))
  ;; Loading and unloading need the hatch open.
  (:action load :parameters (?r - hauler ?c - container ?a - aircraft ?s - stand)
    :precondition (and (at ?r ?s) (parked ?a ?s) (hatch-open ?a) (carrying ?r ?c))
    :effect (and (aboard ?c ?a) (free ?r) (not (carrying ?r ?c))))
  (:action unload :parameters (?r - hauler ?c - container ?a - aircraft ?s - stand)
    :precondition (and (at ?r ?s) (parked ?a ?s) (hatch-open ?a) (aboard ?c ?a) (free ?r))
    :effect (and (carrying ?r ?c) (not (free ?r)) (not (aboard ?c ?a))))
  (:action open-hatch :parameters (?r - hauler ?a - aircraft ?p - place)
    :precondition (and (at ?r ?p) (parked ?a ?p)) :effect (hatch-open ?a))
  (:action close-hatch :parameters (?r - hauler ?a - aircraft ?p - place)
    :precondition (and (at ?r ?p) (parked ?a ?p) (hatch-open ?a)) :effect (not (hatch-open ?a)))
  ;; Tow an aircraft whose hatch is shut.
  (:action tow :parameters (?r - hauler ?a - aircraft ?from ?to - place)
    :precondition (and (at ?r ?from) (parked ?a ?from) (free ?r) (not (hatch-open ?a)))
    :effect (and (not (at ?r ?from)) (not (parked ?a ?from)) (at ?r ?to) (parked ?a ?to)))
  ;; Run a container through the X-ray.
  (:action screen :parameters (?r - hauler ?c - container ?p - place)
    :precondition (and (at ?r ?p) (has-xray ?p) (container-at ?c ?p)) :effect (screened ?c))
  ;; Tankers carry both fuel and de-icing fluid.
  (:action refuel :parameters (?r - tanker ?a - aircraft ?s - stand)
    :precondition (and (at ?r ?s) (parked ?a ?s)) :effect (fuelled ?a))
  (:action de-ice :parameters (?r - tanker ?a - aircraft ?s - stand)
    :precondition (and (at ?r ?s) (parked ?a ?s) (icy ?a)) :effect (not (icy ?a)))
  ;; A drone checks the airframe for damage.
  (:action inspect :parameters (?r - drone ?a - aircraft ?p - place)
    :precondition (and (at ?r ?p) (parked ?a ?p)) :effect (inspected ?a))
  (:action sweep :parameters (?r - hauler ?s - stand)
    :precondition (and (at ?r ?s) (free ?r)) :effect (swept ?s)))
