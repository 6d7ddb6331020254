;;; Collection care and exhibition changes.
;;;
;;; A work is always recorded in exactly one room. It may travel only when it
;;; is off display, and may be examined only when it is out of its crate.

(define (domain collection-care)
  (:requirements :strips :typing :negative-preconditions)

  (:types robot room artwork - object
          painting sculpture - artwork)

  (:predicates
    (robot-is-in ?robot - robot ?room - room)
    (doorway-between ?one - room ?other - room)
    (approved-for-handling ?robot - robot)
    (fitted-with-camera ?robot - robot)
    (open-to-the-public ?room - room)
    (has-photographic-backdrop ?room - room)
    (blinds-are-lowered ?room - room)
    (work-is-in ?work - artwork ?room - room)
    (is-on-loan-to-us ?work - artwork)
    (is-on-display ?work - artwork)
    (is-crated ?work - artwork)
    (has-been-photographed ?work - artwork)
    (has-condition-report ?work - artwork))

  (:action go-to-room
    :parameters (?robot - robot ?origin - room ?destination - room)
    :precondition (and (robot-is-in ?robot ?origin) (doorway-between ?origin ?destination))
    :effect (and (not (robot-is-in ?robot ?origin)) (robot-is-in ?robot ?destination)))

  (:action transport-work
    :parameters (?robot - robot ?work - artwork ?origin - room ?destination - room)
    :precondition (and (approved-for-handling ?robot) (robot-is-in ?robot ?origin) (work-is-in ?work ?origin)
                       (doorway-between ?origin ?destination) (not (is-on-display ?work)))
    :effect (and (not (robot-is-in ?robot ?origin)) (robot-is-in ?robot ?destination)
                 (not (work-is-in ?work ?origin)) (work-is-in ?work ?destination)))

  ;; Paintings go on the wall, sculptures on a plinth.
  (:action install-work
    :parameters (?robot - robot ?work - artwork ?room - room)
    :precondition (and (approved-for-handling ?robot) (robot-is-in ?robot ?room) (work-is-in ?work ?room)
                       (open-to-the-public ?room) (not (is-crated ?work)))
    :effect (is-on-display ?work))

  (:action deinstall-work
    :parameters (?robot - robot ?work - artwork ?room - room)
    :precondition (and (approved-for-handling ?robot) (robot-is-in ?robot ?room) (work-is-in ?work ?room)
                       (is-on-display ?work))
    :effect (not (is-on-display ?work)))

  (:action pack-work
    :parameters (?robot - robot ?work - artwork ?room - room)
    :precondition (and (approved-for-handling ?robot) (robot-is-in ?robot ?room) (work-is-in ?work ?room)
                       (not (is-on-display ?work)))
    :effect (is-crated ?work))

  (:action unpack-work
    :parameters (?robot - robot ?work - artwork ?room - room)
    :precondition (and (approved-for-handling ?robot) (robot-is-in ?robot ?room) (work-is-in ?work ?room)
                       (is-crated ?work))
    :effect (not (is-crated ?work)))

  (:action photograph-work
    :parameters (?robot - robot ?work - artwork ?room - room)
    :precondition (and (fitted-with-camera ?robot) (robot-is-in ?robot ?room) (work-is-in ?work ?room)
                       (has-photographic-backdrop ?room) (not (is-crated ?work)))
    :effect (has-been-photographed ?work))

  ;; The examination takes place wherever the work happens to be.
  (:action examine-condition
    :parameters (?robot - robot ?work - artwork ?room - room)
    :precondition (and (fitted-with-camera ?robot) (robot-is-in ?robot ?room) (work-is-in ?work ?room)
                       (not (is-crated ?work)))
    :effect (has-condition-report ?work))

  ;; Only the public rooms have windows.
  (:action lower-blinds
    :parameters (?robot - robot ?room - room)
    :precondition (and (robot-is-in ?robot ?room) (open-to-the-public ?room))
    :effect (blinds-are-lowered ?room))

  (:action raise-blinds
    :parameters (?robot - robot ?room - room)
    :precondition (and (robot-is-in ?robot ?room) (blinds-are-lowered ?room))
    :effect (not (blinds-are-lowered ?room))))
