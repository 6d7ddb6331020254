;; Robots look after an unstaffed mountain observatory.
(define (domain observatory)
  (:requirements :strips :typing :negative-preconditions)
  (:types robot site instrument machine - object
          porter technician - robot
          dome room - site
          camera spectrograph - instrument
          telescope generator - machine)
  (:predicates
    (robot-in ?r - robot ?s - site)
    (stored ?i - instrument ?s - site)        ; the instrument lies at the site
    (holding ?r - robot ?i - instrument)
    (gripper-empty ?r - robot)
    (houses ?s - site ?m - machine)           ; machines never move
    (mounted ?i - instrument ?t - telescope)  ; fitted to the telescope
    (calibrated ?i - instrument)
    (has-bench ?s - site)                     ; has a calibration bench
    (powered ?m - machine)                    ; switched on
    (faulty ?m - machine)                     ; needs repair
    (aligned ?t - telescope)
    (dome-open ?d - dome)                     ; open to the sky
    (snowed-over ?d - dome))                  ; snow lies on the roof
  (:action go :parameters (?r - robot ?from ?to - site)
    :precondition (robot-in ?r ?from) :effect (and (not (robot-in ?r ?from)) (robot-in ?r ?to)))
  ;; Any robot can carry one instrument.
  (:action lift :parameters (?r - robot ?i - instrument ?s - site)
    :precondition (and (robot-in ?r ?s) (stored ?i ?s) (gripper-empty ?r))
    :effect (and (holding ?r ?i) (not (stored ?i ?s)) (not (gripper-empty ?r))))
  (:action put-down :parameters (?r - robot ?i - instrument ?s - site)
    :precondition (and (robot-in ?r ?s) (holding ?r ?i))
    :effect (and (stored ?i ?s) (gripper-empty ?r) (not (holding ?r ?i))))
  ;; Attach an instrument to a telescope, which has ports for several.
  (:action mount :parameters (?r - technician ?i - instrument ?t - telescope ?d - dome)
    :precondition (and (robot-in ?r ?d) (houses ?d ?t) (holding ?r ?i))
    :effect (and (mounted ?i ?t) (gripper-empty ?r) (not (holding ?r ?i))))
  ;; Take it off again and leave it in the dome.
  (:action unmount :parameters (?r - technician ?i - instrument ?t - telescope ?d - dome)
    :precondition (and (robot-in ?r ?d) (houses ?d ?t) (mounted ?i ?t) (gripper-empty ?r))
    :effect (and (stored ?i ?d) (not (mounted ?i ?t))))
  (:action calibrate :parameters (?r - technician ?i - instrument ?s - site)
    :precondition (and (robot-in ?r ?s) (has-bench ?s) (stored ?i ?s)) :effect (calibrated ?i))
  ;; A faulty machine will not start.
  (:action power-up :parameters (?r - robot ?m - machine ?s - site)
    :precondition (and (robot-in ?r ?s) (houses ?s ?m) (not (faulty ?m))) :effect (powered ?m))
  (:action power-down :parameters (?r - robot ?m - machine ?s - site)
    :precondition (and (robot-in ?r ?s) (houses ?s ?m) (powered ?m)) :effect (not (powered ?m)))
  (:action repair :parameters (?r - technician ?m - machine ?s - site)
    :precondition (and (robot-in ?r ?s) (houses ?s ?m) (faulty ?m)) :effect (not (faulty ?m)))
  ;; Line up the mirrors of a running telescope.
  (:action align :parameters (?r - technician ?t - telescope ?d - dome)
    :precondition (and (robot-in ?r ?d) (houses ?d ?t) (powered ?t)) :effect (aligned ?t))
  ;; Snow has to be cleared before a dome opens.
  (:action clear-snow :parameters (?r - porter ?d - dome)
    :precondition (and (robot-in ?r ?d) (snowed-over ?d)) :effect (not (snowed-over ?d)))
  (:action open-dome :parameters (?r - robot ?d - dome)
    :precondition (and (robot-in ?r ?d) (not (snowed-over ?d))) :effect (dome-open ?d))
  (:action close-dome :parameters (?r - robot ?d - dome)
    :precondition (and (robot-in ?r ?d) (dome-open ?d)) :effect (not (dome-open ?d))))
