quorate_test(gateway SOURCES gateway_test.cc json_encoder_test.cc json_values_test.cc transcoder_test.cc USES base gateway net proto rpc LABELS unit)
