"""Write payhub adapters. Import `payhub_adapter.rail` for a rail, or `payhub_adapter.ams` for an account system."""
