;;; A Monday, when the building is closed for the changeover.

(define (problem spring-changeover)
  (:domain collection-care)

  (:objects
    atlas hermes iris - robot
    foyer east-gallery west-gallery corridor studio vault loading-dock - room
    harbour-at-dusk lady-in-blue winter-orchard still-life-with-lemons - painting
    bronze-horse marble-bust jade-dragon - sculpture)

  (:init
    ;; The building
    (doorway-between foyer east-gallery) (doorway-between east-gallery foyer)
    (doorway-between foyer west-gallery) (doorway-between west-gallery foyer)
    (doorway-between east-gallery corridor) (doorway-between corridor east-gallery)
    (doorway-between west-gallery studio) (doorway-between studio west-gallery)
    (doorway-between corridor studio) (doorway-between studio corridor)
    (doorway-between corridor vault) (doorway-between vault corridor)
    (doorway-between corridor loading-dock) (doorway-between loading-dock corridor)
    (doorway-between studio vault) (doorway-between vault studio)
    (open-to-the-public foyer) (open-to-the-public east-gallery) (open-to-the-public west-gallery)
    (has-photographic-backdrop studio)
    (blinds-are-lowered east-gallery)

    ;; The team
    (robot-is-in atlas vault) (approved-for-handling atlas)
    (robot-is-in hermes foyer) (approved-for-handling hermes)
    (robot-is-in iris studio) (fitted-with-camera iris)

    ;; The works
    (work-is-in harbour-at-dusk east-gallery) (is-on-display harbour-at-dusk)
    (work-is-in lady-in-blue west-gallery) (is-on-display lady-in-blue) (is-on-loan-to-us lady-in-blue)
    (work-is-in winter-orchard vault)
    (work-is-in still-life-with-lemons studio)
    (work-is-in bronze-horse east-gallery) (is-on-display bronze-horse)
    (work-is-in marble-bust vault)
    (work-is-in jade-dragon loading-dock) (is-crated jade-dragon) (is-on-loan-to-us jade-dragon))

  (:goal (and)))
