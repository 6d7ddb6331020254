(define (problem first-tracks)
  (:domain mountain-ops)
  (:objects yeti bison - snowcat
            fox marmot - rover
            garage base midstation restaurant summit - station
            meadow larch ridge gully - piste
            gondola chairlift t-bar magic-carpet - lift
            gun1 gun2 gun3 gun4 - snowgun
            rescue-sled safety-nets slalom-poles beer-kegs defibrillator - cargo)
  (:init
    ;; Fleet
    (located yeti garage) (idle yeti)
    (located bison midstation) (idle bison)
    (located fox base) (idle fox) (heat-lance fox)
    (located marmot summit) (idle marmot)
    ;; Pistes
    (graded meadow green) (graded larch red) (graded ridge red) (graded gully black)
    ;; Lifts
    (boards-at gondola base) (frozen gondola)
    (boards-at chairlift midstation) (frozen chairlift)
    (boards-at t-bar ridge) (ice-free t-bar)
    (boards-at magic-carpet meadow) (ice-free magic-carpet)
    ;; Snowmaking
    (installed gun1 meadow) (blowing gun1)
    (installed gun2 larch) (shut-off gun2)
    (installed gun3 ridge) (blowing gun3)
    (installed gun4 gully) (shut-off gun4)
    ;; Cargo
    (stored safety-nets garage) (stored slalom-poles garage) (stored beer-kegs base)
    (stored rescue-sled summit) (stored defibrillator midstation)
    ;; Tracks
    (track garage base) (= (drive-time garage base) 2)
    (track base garage) (= (drive-time base garage) 2)
    (track base meadow) (= (drive-time base meadow) 3)
    (track meadow base) (= (drive-time meadow base) 3)
    (track base larch) (= (drive-time base larch) 5)
    (track larch base) (= (drive-time larch base) 5)
    (track meadow midstation) (= (drive-time meadow midstation) 4)
    (track midstation meadow) (= (drive-time midstation meadow) 4)
    (track larch midstation) (= (drive-time larch midstation) 5)
    (track midstation larch) (= (drive-time midstation larch) 5)
    (track midstation ridge) (= (drive-time midstation ridge) 6)
    (track ridge midstation) (= (drive-time ridge midstation) 6)
    (track midstation gully) (= (drive-time midstation gully) 4)
    (track gully midstation) (= (drive-time gully midstation) 4)
    (track ridge summit) (= (drive-time ridge summit) 5)
    (track summit ridge) (= (drive-time summit ridge) 5)
    (track gully summit) (= (drive-time gully summit) 4)
    (track summit gully) (= (drive-time summit gully) 4)
    (track midstation restaurant) (= (drive-time midstation restaurant) 2)
    (track restaurant midstation) (= (drive-time restaurant midstation) 2))
  (:goal (and)))
