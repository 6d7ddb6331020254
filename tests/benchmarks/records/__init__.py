"""Sites for mixed teams, their best known schedules, and a checker that is independent of lamma."""
