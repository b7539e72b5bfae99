"""The benchmark of the Python client. client_trials_test.go describes what it prints."""

import gc
import os
import resource
import time
import timeit

import httpx
import payhub_client

url = os.environ["HUB_URL"]
hub, http = payhub_client.Client(url, "key"), httpx.Client(headers={"Authorization": "Bearer key"})
calls = [lambda: http.get(f"{url}/v1/payments/p").json(), lambda: hub.payment("p")]
rounds = [[timeit.timeit(call, "gc.enable()", time.process_time, 100, {"gc": gc}) for call in calls] for _ in range(20)][5:]


def memory(count):
    assert sum(1 for _ in hub.payments(reference=str(count))) == count
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * 1024


print(*map(sum, zip(*rounds)), memory(10_000), memory(100_000))
