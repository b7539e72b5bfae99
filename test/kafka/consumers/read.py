"""Prints the first message of a topic. Its arguments are the broker and the topic."""

import sys

from kafka import KafkaConsumer

consumer = KafkaConsumer(sys.argv[2], bootstrap_servers=sys.argv[1], auto_offset_reset="earliest")
print(next(consumer).value.decode())
consumer.close()
