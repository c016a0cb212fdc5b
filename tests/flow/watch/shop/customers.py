"""Sends about three tasks a second to the application `shop`, in waves, until it is stopped."""

import math
import random
import threading
import time

import shop

SHARES = {shop.place_order: 4, shop.send_mail: 3, shop.charge_card: 2, shop.render_invoice: 1}

while not threading.Event().wait(random.expovariate(3 + 1.2 * math.sin(time.time() / 240))):
    random.choices(list(SHARES), list(SHARES.values()))[0].delay()
