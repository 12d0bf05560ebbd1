"""What computing lazy objects needs beside the scheduler."""
