"""The checks, a module for each service and kind of problem; `rabbitry.doctor.check.checks` finds them."""
