(define (problem monday) (:domain farm)
  (:objects shed well gate east-field west-field hill - place panel1 panel2 panel3 panel4 - panel fuse1 fuse2 - fuse inverter1 inverter2 - inverter crate1 crate2 - crate
    scout hawk - drone husky jackal - washer spot - technician)
  (:init (road shed well) (road well shed) (road well gate) (road gate well) (road gate east-field) (road east-field gate) (road gate west-field) (road west-field gate) (road gate hill) (road hill gate)
    (at scout shed) (at hawk hill) (at husky shed) (at jackal east-field) (at spot shed) (free spot) (tap well) (tank-full jackal) (empty husky) (empty jackal)
    (stands panel1 east-field) (stands panel2 east-field) (stands panel3 west-field) (stands panel4 west-field) (inspected panel2)
    (crate-at crate1 gate) (crate-at crate2 shed) (fuse-at fuse1 shed) (fuse-at fuse2 shed) (mounted inverter1 east-field) (mounted inverter2 hill))
  (:goal (clean panel1)))
