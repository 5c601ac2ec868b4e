quorate_test(net APART SOURCES hosts_file_test.cc http_test.cc loop_test.cc tls_files_test.cc tls_test.cc verify_test.cc
    websocket_frames_test.cc USES net http LINKS vendor::openssl LABELS unit)
