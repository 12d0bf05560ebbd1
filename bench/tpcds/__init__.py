"""TPC-DS, with the data generator, the SQL and the dataframe programs of BenchBox."""
import warnings

warnings.filterwarnings("ignore", "Version inconsistency")  # BenchBox looks for its own sources when it is imported
