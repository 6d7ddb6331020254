(define (problem monday)
  (:domain waterlab)
  (:objects
    amr1 amr2 amr3 - amr
    rcv corr prep chem micro cold waste - loc
    s101 s102 s103 s104 s105 s106 s107 - sample
    phm1 phm2 icp inc - instr
    ph lead coliform - assay
    school river reservoir - source)
  (:init
    (adj rcv corr) (adj corr rcv)
    (adj rcv prep) (adj prep rcv)
    (adj prep chem) (adj chem prep)
    (adj corr chem) (adj chem corr)
    (adj corr micro) (adj micro corr)
    (adj corr cold) (adj cold corr)
    (adj chem micro) (adj micro chem)
    (adj micro waste) (adj waste micro)
    (adj cold waste) (adj waste cold)

    (pos amr1 rcv) (gripperFree amr1)
    (pos amr2 chem) (gripperFree amr2) (hasUV amr2)
    (pos amr3 cold) (gripperFree amr3) (hasUV amr3)
    (stores rcv s101) (origin s101 school) (rush s101)
    (stores rcv s102) (origin s102 river)
    (stores rcv s103) (origin s103 reservoir)
    (stores chem s104) (origin s104 school) (logged s104)
    (stores cold s105) (origin s105 river) (logged s105) (rush s105)
    (stores cold s106) (origin s106 reservoir) (logged s106)
    (stores micro s107) (origin s107 river) (logged s107) (hasResult s107 coliform)
    (installed phm1 chem) (measures phm1 ph) (instrState phm1 calibrated)
    (installed phm2 prep) (measures phm2 ph) (instrState phm2 uncalibrated)
    (installed icp chem) (measures icp lead) (instrState icp uncalibrated)
    (installed inc micro) (measures inc coliform) (instrState inc calibrated))
  (:goal (and)))
