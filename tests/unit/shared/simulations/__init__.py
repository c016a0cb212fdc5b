"""Workers and deployments on a simulated clock."""
