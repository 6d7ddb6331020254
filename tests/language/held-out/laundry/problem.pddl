(define (problem early-shift)
  (:domain laundry)
  (:objects
    otto pia remy - robot
    intake wash-room drying-room press-room dispatch store-room - room
    bag-1 bag-2 bag-3 bag-4 bag-5 bag-6 bag-7 - bag
    washer-1 washer-2 washer-3 - washer
    hotel clinic - customer)
  (:init
    (door intake wash-room) (door wash-room intake)
    (door wash-room drying-room) (door drying-room wash-room)
    (door drying-room press-room) (door press-room drying-room)
    (door press-room dispatch) (door dispatch press-room)
    (door dispatch intake) (door intake dispatch)
    (door store-room intake) (door intake store-room)
    (door store-room drying-room) (door drying-room store-room)
    (has-dryer drying-room) (has-press press-room)
    (tiled intake) (tiled wash-room) (tiled drying-room)
    (mopped dispatch)

    (robot-in otto intake) (robot-in pia press-room) (robot-in remy wash-room)
    (empty-handed otto) (empty-handed pia) (empty-handed remy)
    (can-iron pia) (can-mop pia) (can-mop remy)
    (= (max-load otto) 40) (= (max-load pia) 15) (= (max-load remy) 25)

    (bag-in bag-1 intake) (belongs-to bag-1 hotel) (= (weight bag-1) 12) (urgent bag-1)
    (bag-in bag-2 intake) (belongs-to bag-2 clinic) (= (weight bag-2) 30)
    (bag-in bag-3 intake) (belongs-to bag-3 hotel) (= (weight bag-3) 8) (delicate bag-3)
    (bag-in bag-4 wash-room) (belongs-to bag-4 clinic) (= (weight bag-4) 20) (urgent bag-4) (tagged bag-4)
    (bag-in bag-5 wash-room) (belongs-to bag-5 hotel) (= (weight bag-5) 14)
    (bag-in bag-6 drying-room) (belongs-to bag-6 clinic) (= (weight bag-6) 10) (delicate bag-6) (washed bag-6)
    (bag-in bag-7 press-room) (belongs-to bag-7 hotel) (= (weight bag-7) 6) (washed bag-7) (dried bag-7) (tagged bag-7)

    (washer-in washer-1 wash-room) (= (detergent-level washer-1) 5) (= (temperature washer-1) 40) (switched-on washer-1)
    (washer-in washer-2 wash-room) (= (detergent-level washer-2) 1) (= (temperature washer-2) 60)
    (washer-in washer-3 wash-room) (= (detergent-level washer-3) 3) (= (temperature washer-3) 30) (switched-on washer-3))
  (:goal (and)))
