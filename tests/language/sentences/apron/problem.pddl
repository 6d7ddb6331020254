(define (problem first-wave)
  (:domain apron)
  (:objects
    tug1 tug2 - tug
    bowser - tanker
    frosty - deicer
    stand1 stand2 stand3 stand4 - stand
    baggage-hall cargo-shed fuel-farm hangar tunnel - location
    ba212 kl908 af1680 ek16 - aircraft
    cart1 cart2 cart3 cart4 cart5 - cart)
  (:init
    (vehicle-at tug1 baggage-hall) (hitch-free tug1)
    (vehicle-at tug2 hangar) (hitch-free tug2)
    (vehicle-at bowser fuel-farm) (= (tank-level bowser) 20)
    (vehicle-at frosty stand4)
    (has-pump fuel-farm)
    (swept stand1)

    (parked-at ba212 stand1) (= (fuel ba212) 10) (= (seats ba212) 280)
    (parked-at kl908 stand2) (= (fuel kl908) 4) (= (seats kl908) 150)
    (parked-at af1680 stand3) (= (fuel af1680) 6) (= (seats af1680) 170)
    (parked-at ek16 stand4) (= (fuel ek16) 14) (= (seats ek16) 420)
    (wide-body ba212) (wide-body ek16)
    (delayed kl908) (delayed ek16)
    (on-ground-power ba212) (on-ground-power kl908)
    (inspected af1680)
    (de-iced ba212)

    (cart-at cart1 baggage-hall) (= (weight cart1) 400)
    (cart-at cart2 baggage-hall) (= (weight cart2) 650) (priority cart2)
    (cart-at cart3 cargo-shed) (= (weight cart3) 900) (refrigerated cart3)
    (cart-at cart4 cargo-shed) (= (weight cart4) 250) (priority cart4)
    (cart-at cart5 stand2) (= (weight cart5) 120)

    (road baggage-hall stand1) (= (drive-time baggage-hall stand1) 3)
    (road stand1 baggage-hall) (= (drive-time stand1 baggage-hall) 3)
    (road baggage-hall tunnel) (= (drive-time baggage-hall tunnel) 1)
    (road tunnel baggage-hall) (= (drive-time tunnel baggage-hall) 1)
    (road tunnel stand3) (= (drive-time tunnel stand3) 1)
    (road stand3 tunnel) (= (drive-time stand3 tunnel) 1)
    (road stand1 stand2) (= (drive-time stand1 stand2) 2)
    (road stand2 stand1) (= (drive-time stand2 stand1) 2)
    (road stand2 stand3) (= (drive-time stand2 stand3) 2)
    (road stand3 stand2) (= (drive-time stand3 stand2) 2)
    (road stand3 stand4) (= (drive-time stand3 stand4) 2)
    (road stand4 stand3) (= (drive-time stand4 stand3) 2)
    (road stand4 hangar) (= (drive-time stand4 hangar) 3)
    (road hangar stand4) (= (drive-time hangar stand4) 3)
    (road hangar cargo-shed) (= (drive-time hangar cargo-shed) 2)
    (road cargo-shed hangar) (= (drive-time cargo-shed hangar) 2)
    (road cargo-shed baggage-hall) (= (drive-time cargo-shed baggage-hall) 2)
    (road baggage-hall cargo-shed) (= (drive-time baggage-hall cargo-shed) 2)
    (road fuel-farm stand1) (= (drive-time fuel-farm stand1) 3)
    (road stand1 fuel-farm) (= (drive-time stand1 fuel-farm) 3)
    (road fuel-farm hangar) (= (drive-time fuel-farm hangar) 5)
    (road hangar fuel-farm) (= (drive-time hangar fuel-farm) 5))
  (:goal (and))
  (:metric minimize (total-time)))
