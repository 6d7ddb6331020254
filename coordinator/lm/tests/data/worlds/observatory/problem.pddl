;; Dusk, after a snowfall.
(define (problem dusk) (:domain observatory)
  (:objects atlas sherpa - porter kepler vera - technician
            north-dome east-dome south-dome - dome
            lab storeroom workshop power-house garage - room
            camera-1 camera-2 camera-3 camera-4 - camera
            spectrograph-1 spectrograph-2 - spectrograph
            telescope-a telescope-b telescope-c - telescope
            main-generator backup-generator - generator)
  (:init (robot-in atlas storeroom) (robot-in sherpa garage) (robot-in kepler lab) (robot-in vera workshop)
         (gripper-empty atlas) (gripper-empty sherpa) (gripper-empty kepler) (gripper-empty vera)
         (houses north-dome telescope-a) (houses east-dome telescope-b) (houses south-dome telescope-c)
         (houses power-house main-generator) (houses power-house backup-generator) (has-bench lab)
         (stored camera-1 storeroom) (stored camera-2 storeroom) (stored camera-3 workshop)
         (mounted camera-4 telescope-c) (stored spectrograph-1 lab) (mounted spectrograph-2 telescope-b)
         (powered main-generator) (powered telescope-c) (faulty telescope-b) (faulty backup-generator)
         (dome-open south-dome) (snowed-over north-dome) (snowed-over east-dome))
  (:goal (and)))
