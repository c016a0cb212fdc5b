#!/bin/sh
# Makes a warm Debian image a host that is lived in. All that belongs to the neighbours has `gazette` in its name.
set -eu
export DEBIAN_FRONTEND=noninteractive

useradd --system --create-home --home-dir /var/lib/gazette --shell /bin/sh gazette

# A database with rows.
apt-get install -y --no-install-recommends postgresql
service postgresql start
runuser -u postgres -- psql -q -c 'CREATE DATABASE gazette'
runuser -u postgres -- psql -q -d gazette -c "CREATE TABLE articles AS SELECT 'article ' || generate_series(1, 3) AS title"
service postgresql stop

# A Redis of their own. It is unpacked and not installed, so that Debian's packages are still the stack's to install.
for package in redis-tools libatomic1 libjemalloc2 liblzf1; do
    dpkg-deb --extract /var/cache/apt/archives/"$package"_*.deb /tmp/unpacked
done
mkdir -p /opt/gazette/lib
cp -L /tmp/unpacked/usr/bin/redis-check-rdb /opt/gazette/redis-server
cp -a /tmp/unpacked/usr/lib/*/lib*.so.* /opt/gazette/lib
rm -r /tmp/unpacked
cat >/opt/gazette/redis.conf <<'END'
bind 127.0.0.1
port 6477
dir /var/lib/gazette
save ""
END
cat >/etc/systemd/system/gazette-redis.service <<'END'
[Service]
Type=notify
User=gazette
Environment=LD_LIBRARY_PATH=/opt/gazette/lib
ExecStart=/opt/gazette/redis-server /opt/gazette/redis.conf --supervised systemd

[Install]
WantedBy=multi-user.target
END
systemctl enable gazette-redis.service

# What starts both servers on a host without an init system.
cat >/opt/gazette/start <<'END'
#!/bin/sh
runuser -u gazette -- env LD_LIBRARY_PATH=/opt/gazette/lib /opt/gazette/redis-server /opt/gazette/redis.conf --daemonize yes
service postgresql start
END
chmod 755 /opt/gazette/start
/opt/gazette/start
python3 - <<'END'
import socket, time
while (redis := socket.socket()).connect_ex(("127.0.0.1", 6477)):
    time.sleep(0.1)
for database in (0, 1, 14):
    redis.sendall(b"SELECT %d\r\nSET gazette:front-page kept\r\n" % database)
# Their tasks wait, under names that every Celery application has.
for task in (b"celery.starmap", b"celery.backend_cleanup", b"gazette.publish"):
    redis.sendall(b"""SELECT 0\r\nLPUSH celery '{"headers": {"task": "%s"}}'\r\n""" % task)
redis.sendall(b"SHUTDOWN SAVE\r\n")
redis.makefile("rb").read()
END
service postgresql stop
test -s /var/lib/gazette/dump.rdb

# Files in the directories that the packages of the servers will take for theirs.
for file in /etc/redis/redis-gazette.conf /var/lib/redis/dump-gazette.rdb /etc/rabbitmq/gazette-notes.txt; do
    mkdir -p "$(dirname "$file")"
    echo "# kept by the gazette" >"$file"
done

# A dotfile that is a link.
mkdir /root/gazette-dotfiles
mv /root/.bashrc /root/gazette-dotfiles/bashrc
ln -s gazette-dotfiles/bashrc /root/.bashrc
